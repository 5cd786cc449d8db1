//! Checks that every test named in `.github/promises.md` exists. `make test` selects tests by those
//! names, so it would silently skip a renamed test.

use crate::read;

#[test]
fn every_test_named_on_the_promises_page_exists() {
    let page = read(".github/promises.md");
    let links = page.split("[`").filter_map(|link| link.split_once("`](../tests/"));
    let tests: Vec<_> = links.filter(|(name, _)| !name.contains(['.', '/'])).collect();
    assert!(tests.len() > 20, "{tests:?}");
    for (name, rest) in tests {
        let file = format!("tests/{}", rest.split(')').next().expect("a path"));
        assert!(read(&file).contains(&format!("fn {name}(")), "`{name}` is not in {file}");
    }
}
