//! A TCP proxy that counts traffic and can throttle, stall or break connections.

use std::{
    io::{Read as _, Write as _},
    net::{IpAddr, Shutdown, SocketAddr, TcpListener, TcpStream},
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering::SeqCst},
    },
    thread,
    time::{Duration, Instant},
};

use crate::harness::kubernetes::{Place, kubeconfig};

/// A transfer of more than this is a snapshot.
const BULK: u64 = 1 << 20;

pub struct Link {
    pub address: SocketAddr,
    shared: Arc<Shared>,
}

struct Shared {
    /// Bytes a second for each connection and direction; 0 for no limit.
    rate: AtomicU64,
    stalled_until: Mutex<Instant>,
    cut_until: Mutex<Instant>,
    breaks_bulk: AtomicBool,
    is_closed: AtomicBool,
    /// Bytes to the server, and from it.
    passed: [AtomicU64; 2],
    connections: AtomicU64,
}

impl Shared {
    fn pass(&self, direction: usize, mut from: TcpStream, mut to: TcpStream) {
        let (mut piece, mut all) = ([0; 16384], 0);
        while let Ok(read @ 1..) = from.read(&mut piece) {
            while Instant::now() < *self.stalled_until.lock().expect("no panic while held") {
                thread::sleep(Duration::from_millis(100));
            }
            all += read as u64;
            let is_cut = Instant::now() < *self.cut_until.lock().expect("no panic while held");
            if is_cut || all > BULK && self.breaks_bulk.load(SeqCst) || to.write_all(&piece[..read]).is_err()
            {
                break;
            }
            self.passed[direction].fetch_add(read as u64, SeqCst);
            let micros = (read as u64 * 1_000_000).checked_div(self.rate.load(SeqCst));
            thread::sleep(Duration::from_micros(micros.unwrap_or(0)));
        }
        for stream in [from, to] {
            drop(stream.shutdown(Shutdown::Both));
        }
    }
}

impl Link {
    /// Listens at this address of this machine.
    pub fn to(server: SocketAddr, at: IpAddr, rate: u64) -> Link {
        let listener = TcpListener::bind((at, 0)).expect("a free port");
        let shared = Arc::new(Shared {
            rate: rate.into(),
            stalled_until: Mutex::new(Instant::now()),
            cut_until: Mutex::new(Instant::now()),
            breaks_bulk: false.into(),
            is_closed: false.into(),
            passed: Default::default(),
            connections: 0.into(),
        });
        let link = Link { address: listener.local_addr().expect("bound"), shared: shared.clone() };
        thread::spawn(move || {
            for client in listener.incoming().flatten().take_while(|_| !shared.is_closed.load(SeqCst)) {
                shared.connections.fetch_add(1, SeqCst);
                let Ok(server) = TcpStream::connect(server) else { continue };
                for (direction, (from, to)) in
                    [(&client, &server), (&server, &client)].into_iter().enumerate()
                {
                    to.set_nodelay(true).expect("a socket");
                    let (from, to) = (from.try_clone().expect("a socket"), to.try_clone().expect("a socket"));
                    let shared = shared.clone();
                    thread::spawn(move || shared.pass(direction, from, to));
                }
            }
        });
        link
    }

    /// One to the API server, and a kubeconfig that goes through it.
    pub fn to_api_server(place: &Place, rate: u64) -> (Link, String) {
        let server = std::env::var("CLUSTER_SERVER").expect("tests/cluster/enter sets CLUSTER_SERVER");
        let server: SocketAddr = server.trim_start_matches("https://").parse().expect("an address");
        let link = Link::to(server, server.ip(), rate);
        let url = format!("https://{}", link.address);
        (link, kubeconfig(place, |config| config["clusters"][0]["cluster"]["server"] = url.into()))
    }

    pub fn set_rate(&self, rate: u64) {
        self.shared.rate.store(rate, SeqCst);
    }

    /// Nothing passes for this long, from now on.
    pub fn stall(&self, seconds: u64) {
        *self.shared.stalled_until.lock().expect("no panic while held") =
            Instant::now() + Duration::from_secs(seconds);
    }

    /// For this long, from now on, a connection breaks as soon as it is used.
    pub fn cut(&self, seconds: u64) {
        *self.shared.cut_until.lock().expect("no panic while held") =
            Instant::now() + Duration::from_secs(seconds);
    }

    /// Whether a connection breaks once it has carried a megabyte.
    pub fn break_snapshots(&self, breaks: bool) {
        self.shared.breaks_bulk.store(breaks, SeqCst);
    }

    /// How many connections were opened, since this was last asked.
    pub fn connections(&self) -> u64 {
        self.shared.connections.swap(0, SeqCst)
    }

    /// Bytes to the server and from it, since this was last asked.
    pub fn passed(&self) -> [u64; 2] {
        [0, 1].map(|direction| self.shared.passed[direction].swap(0, SeqCst))
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.shared.is_closed.store(true, SeqCst);
        drop(TcpStream::connect(self.address));
    }
}
