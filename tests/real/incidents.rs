//! Ring 3: incidents from public bug reports, with clients writing. Whoever is paged types what the tool
//! prints. Each test says which commands those were, and how many acknowledged writes are missing.

mod broken_links;
mod clients;
mod damage;
mod deletions;
mod full_disks;
mod idle;
mod mixups;
mod obstacles;
mod on_call;
mod own_cost;
mod peers;
mod restored;
mod two_faults;
mod unforeseen;
