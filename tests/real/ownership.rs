//! Tests fields, objects and etcd clusters that other tools or users manage.

pub mod adopting;
pub mod argo_cd;
pub mod chart_values;
pub mod histories;
pub mod old_clusters;
pub mod owners;
