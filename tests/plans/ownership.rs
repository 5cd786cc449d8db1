//! Fields, objects and clusters that belong to someone else.

pub mod adopting;
pub mod adopting_clusters;
pub mod adopting_tls;
pub mod coming_back;
pub mod drift;
pub mod foreign;
pub mod occupied;
pub mod owned;
pub mod releasing;
pub mod removing;
pub mod renamed;
pub mod sources;
pub mod tolerated;
