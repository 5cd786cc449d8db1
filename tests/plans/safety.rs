//! Single conditions of the rules for membership and approvals.
