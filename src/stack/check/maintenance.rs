//! Validates `[maintenance]`.

use crate::stack::{Maintenance, file::MaintenanceSection, finding::Finder};

use super::{check_schedule, pod::parse_seconds};

pub(super) fn check_maintenance_section(f: &mut Finder, section: MaintenanceSection) -> Option<Maintenance> {
    let MaintenanceSection { defragment, timeout } = section;
    let timeout_key = "maintenance.timeout";
    if timeout.is_some() && defragment.is_none() {
        f.report_disallowed_key(timeout_key, format!("`{timeout_key}` has no effect without a schedule"))
            .label("nothing is defragmented")
            .help("set `maintenance.defragment` as well, or remove this");
    }
    let defragment = defragment?;
    let key = "maintenance.defragment";
    check_schedule(f, key, &defragment);
    Some(Maintenance { defragment, timeout: parse_seconds(f, timeout_key, timeout.as_deref(), 600) })
}
