//! Plants text in the strings and keys of stored recordings.

use serde_json::json;

use crate::{
    leaks::Leaks,
    plant::{self, COMMAND},
    scene::{self, Scene},
};

/// Plants text in the recordings below `dir`. The sample is every `step`th string.
fn assert_strings_stay_text(dir: &str, step: usize) {
    let mut leaks = Leaks::default();
    for dir in scene::dirs_with_recordings(dir) {
        let scene = Scene::load(&dir);
        for (path, original) in plant::strings(&scene.recording).iter().step_by(plant::sample_step(step)) {
            for text in plant::texts(original) {
                if let Some(observed) = scene::observed(&plant::replaced(&scene.recording, path, &text)) {
                    scene.check(observed, &format!("{}: {path}", dir.display()), &mut leaks);
                }
            }
        }
    }
    leaks.assert_none(dir);
}

#[test]
fn strings_of_a_cluster_to_adopt_stay_text() {
    assert_strings_stay_text("tests/fixtures/adoptions", 7);
}

#[test]
fn strings_of_a_managed_stack_stay_text() {
    assert_strings_stay_text("tests/releases/530aeec", 307);
}

#[test]
fn recording_is_rejected_if_a_pod_or_pvc_has_an_invalid_name() {
    let scene = Scene::load("tests/releases/530aeec/healthy");
    for name in ["/pods/0/name", "/claims/0/name"] {
        let mut recording = scene.recording.clone();
        *recording.pointer_mut(name).expect("a name") = json!(COMMAND);
        assert!(scene::observed(&recording).is_none(), "{name}");
    }
}
