//! Runs the change log streamer in its container. On a signal, the streamer stores its last segment and
//! exits.
//!
//! It also exits when the bucket's Secret changes. Kubernetes then restarts the container with the new credentials. The
//! buffered changes survive that, whereas they would be lost with the pod.

use std::{
    path::Path,
    sync::{Arc, Mutex, PoisonError},
};

use super::rotation::MountedSecret;
use crate::{
    backup::{Finder, Streamer, bucket::Bucket, snapshot::Place, store::bucket_ca_path},
    cli::{
        arguments::{MemberOptions, Stream},
        exit::Exit,
        metrics::{EndpointState, serve},
        terminal::{output::Output, signal::Signals},
    },
    clients::kubernetes::Clock,
    desired::BUCKET_SECRET,
    report::metrics::streamer_samples,
    value::streamer::Health,
    world::observed::ancestry::LogGap,
};

pub async fn stream(arguments: &Stream, clock: &Clock, output: &Output) -> Result<Exit, Exit> {
    let Stream { of, service, bucket: bucket_location, storing, folder, port } = arguments;
    let MemberOptions { namespace, stack, endpoint, certificate, .. } = of;
    let failed = |what: String| output.error(what, None);
    let secret = MountedSecret::read(Path::new(BUCKET_SECRET));
    let mut signals = Signals::listen();
    let bucket = Bucket::open(bucket_location, None, Some(&bucket_ca_path()))
        .map_err(|error| output.error(error.message(), None))?;
    let bucket = bucket.with_encoding(storing.encoding());
    let finder = Finder { urls: endpoint, service: service.as_deref(), certificate: certificate.as_deref() };
    let say = |text: &str| output.say(format!("{:.3} {text}", clock.now()));
    let place = Place { dir: folder, namespace, stack };
    let install = super::install::from_environment(namespace, stack);
    let streamer =
        Streamer::new(finder, &bucket, bucket_location, place, install, clock, &say).map_err(failed)?;
    let health: Arc<Mutex<Health>> = Arc::default();
    let shared_health = health.clone();
    let gaps: Arc<Mutex<Vec<LogGap>>> = Arc::default();
    let shared_gaps = gaps.clone();
    let metrics_clock = clock.clone();
    let namespace = namespace.clone();
    let stack = stack.clone();
    let endpoint_state = move || {
        let health = *shared_health.lock().unwrap_or_else(PoisonError::into_inner);
        let problem = (!health.is_ready(metrics_clock.now())).then_some("the change log is behind");
        let gaps = shared_gaps.lock().unwrap_or_else(PoisonError::into_inner).clone();
        EndpointState {
            samples: streamer_samples(&namespace, &stack, health),
            problem,
            obstacles: Vec::new(),
            gaps,
        }
    };
    serve(*port, endpoint_state).await.map_err(|error| failed(format!("cannot serve metrics: {error}")))?;
    tokio::select! {
        why = streamer.run(&health, &gaps) => return Err(failed(why)),
        () = secret.wait_for_change() => say("The bucket's Secret has changed, so the container restarts to use it"),
        _ = signals.next() => {}
    }
    streamer.finish().await;
    Ok(Exit::Success)
}
