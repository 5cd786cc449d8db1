//! The address at which clients outside Kubernetes reach a stack.

use std::{
    fmt,
    net::{IpAddr, Ipv6Addr},
};

use serde::Serialize;

use super::syntax;

/// An external host and port. Displayed as `HOST:PORT`, with brackets around an IPv6 address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Advertised {
    /// A DNS name or an IP address, without brackets.
    pub host: String,
    /// The port that clients connect to.
    pub port: u16,
}

impl Advertised {
    /// Parses `HOST` or `HOST:PORT`. The port is required if `default_port` is `None`.
    pub(super) fn parse(text: &str, default_port: Option<u16>) -> Result<Self, String> {
        if text.contains('/') {
            return Err("write `HOST` or `HOST:PORT`; the scheme is set by `tls.client.mode`".to_owned());
        }
        let is_ipv6_without_port = text.parse::<Ipv6Addr>().is_ok() || text.ends_with(']');
        let host_and_port = if is_ipv6_without_port { None } else { text.rsplit_once(':') };
        let (host, port) = match host_and_port {
            Some((host, port)) => {
                let port = port.parse().ok().filter(|port| *port != 0);
                (host, port.ok_or("the port must be from 1 to 65535")?)
            }
            None => {
                (text, default_port.ok_or("add the node port as `HOST:PORT`, or set `service.node_port`")?)
            }
        };
        let unbracketed = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
        let host = match unbracketed.unwrap_or(host).parse::<IpAddr>() {
            Ok(address) if address.is_unspecified() => {
                return Err("clients cannot connect to a wildcard address".to_owned());
            }
            Ok(address) => address.to_string(),
            Err(_) => syntax::validate_dns_subdomain(host).map(|()| host.to_owned())?,
        };
        Ok(Advertised { host, port })
    }

    /// Returns the host as an IP address, or `None` if it is a DNS name.
    pub fn ip_address(&self) -> Option<IpAddr> {
        self.host.parse().ok()
    }
}

impl fmt::Display for Advertised {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Advertised { host, port } = self;
        if host.contains(':') { write!(f, "[{host}]:{port}") } else { write!(f, "{host}:{port}") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_dns_names_and_ip_addresses_with_an_optional_port() {
        let read = |text| Advertised::parse(text, Some(2379)).map(|address| address.to_string());
        for (text, printed) in [
            ("etcd.example.com", "etcd.example.com:2379"),
            ("etcd.example.com:443", "etcd.example.com:443"),
            ("192.0.2.1", "192.0.2.1:2379"),
            ("2001:DB8::1", "[2001:db8::1]:2379"),
            ("[2001:db8::1]", "[2001:db8::1]:2379"),
            ("[2001:db8::1]:443", "[2001:db8::1]:443"),
        ] {
            assert_eq!(read(text).as_deref(), Ok(printed));
        }
        for text in
            ["", ":1", "a:", "a:0", "a:65536", "https://a", "*.a", "[a]", "a,b", "$(A)", "0.0.0.0", "::"]
        {
            assert!(read(text).is_err(), "{text}");
        }
        assert!(Advertised::parse("etcd.example.com", None).is_err());
    }
}
