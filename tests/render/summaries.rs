//! The summary that is printed after planning several stacks.

use etcdctl_stack::output::render;

use crate::{NARROW, WIDE, finished, fits, plans::NOTHING, shows, worlds};

#[test]
fn summary_prints_one_line_per_stack_with_the_most_severe_first() {
    let [create, grow, blocked, unchanged] =
        [worlds::create(), worlds::grow(), worlds::blocked(), worlds::unchanged()].each_ref().map(finished);
    let plans = [
        ("a.toml", Ok(&unchanged)),
        ("b.toml", Ok(&create)),
        ("c.toml", Ok(&grow)),
        ("d.toml", Ok(&blocked)),
        ("e.toml", Err("cannot reach the API server at https://prod-eu.example.com: refused".into())),
    ];
    shows(
        &render::summary(&plans, &NOTHING, WIDE),
        r#"Summary
  ✗ e.toml  error: cannot reach the API server at https://prod-eu.example.com: refused
  ✗ d.toml  blocked: only 2 of 3 voters are healthy: `orders-2` does not answer (and 1 more)
  ~ c.toml  0 to create, 1 to change, 0 to delete, 3 steps, voters 3 -> 5
  + b.toml  6 to create, 0 to change, 0 to delete, 4 steps, voters 0 -> 3
    a.toml  no changes
5 stacks: 1 with errors, 1 blocked, 1 to change, 1 to create, 1 unchanged
"#,
    );
    fits(&render::summary(&plans, &NOTHING, NARROW), 40);
}
