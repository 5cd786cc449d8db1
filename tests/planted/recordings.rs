//! Plants text in the strings and keys of stored recordings.

use std::{path::Path, thread};

use serde_json::json;

use crate::{
    leaks::Leaks,
    plant::{self, COMMAND},
    scene::{self, Scene},
};

/// Plants text in the recordings below `dir`, each in its own thread. The sample is every `step`th string.
fn assert_strings_stay_text(dir: &str, step: usize) {
    let dirs = scene::dirs_with_recordings(dir).into_iter();
    let threads = Vec::from_iter(dirs.map(|dir| thread::spawn(move || leaks_in_recording(&dir, step))));
    let mut leaks = Leaks::default();
    for thread in threads {
        leaks.merge(thread.join().expect("no check panics"));
    }
    leaks.assert_none(dir);
}

fn leaks_in_recording(dir: &Path, step: usize) -> Leaks {
    let mut leaks = Leaks::default();
    let scene = Scene::load(dir);
    for (path, original) in plant::strings(&scene.recording).iter().step_by(plant::sample_step(step)) {
        for text in plant::texts(original) {
            if let Some(observed) = scene::observed(&plant::replaced(&scene.recording, path, &text)) {
                scene.check(observed, &format!("{}: {path}", dir.display()), &mut leaks);
            }
        }
    }
    leaks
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
