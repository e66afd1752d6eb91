//! The harness on pages with known mistakes: its checks must be able to fail.

use std::fs;

use anyhow::Result;

use crate::harness::{ENTER, Stage, TAB, play};

#[test]
fn finds_the_mistakes_of_a_page() {
    play(finds_mistakes);
}

#[test]
fn sends_a_form_by_mouse_by_keyboard_and_without_scripts() {
    play(sends_a_form);
}

fn finds_mistakes(stage: &mut Stage) -> Result<()> {
    show(
        stage,
        r#"<meta http-equiv="content-security-policy" content="script-src 'none'"><script>1</script>
        <style>p { width: 400px } div { width: 2em; overflow-wrap: anywhere }
        @media (prefers-color-scheme: dark) { p { color: #eee } }</style>
        <p>Faint and wide</p><div>cn=a,dc=example</div><input><img alt="" src="missing.png">"#,
    )?;
    stage.check_accessibility();
    let found = format!("{:?} {:?}", stage.inspect("mistakes"), stage.finish());
    let mistakes = [
        "sideways at 320",
        "'example' is split",
        "Content Security",
        "missing.png",
        "label: <input>",
        "dark: color-contrast",
    ];
    for mistake in mistakes {
        assert!(found.contains(mistake), "{mistake} is not in {found}");
    }
    Ok(())
}

fn sends_a_form(stage: &mut Stage) -> Result<()> {
    let send = || -> Result<()> {
        show(
            stage,
            r#"<form><label>Name <input name="name" value="old"></label>
            <label>Site <select name="site"><option>Bern<option>Izmir</select></label>
            <label><input type="checkbox" name="sure">Sure</label><button>Save</button></form>
            <script>document.write("Scripts run")</script>"#,
        )?;
        stage.fill("Name", "new")?;
        stage.choose("Site", "Izmir")?;
        stage.click("Sure")?;
        stage.click("Save")?;
        assert!(stage.path()?.ends_with("?name=new&site=Izmir&sure=on"));
        assert_eq!(stage.steps(), 4);
        Ok(())
    };
    send()?;
    stage.see("Scripts run")?;
    stage.scripts_off()?;
    send()?;
    stage.lacks("Scripts run")?;
    stage.keyboard_only();
    send()?;
    stage.press(&format!("{TAB}typed{ENTER}"))?;
    assert!(stage.path()?.contains("name=typed"));
    stage.took(2)
}

fn show(stage: &Stage, body: &str) -> Result<()> {
    let file = stage.cluster.folder().join("page.html");
    fs::write(&file, format!("<!doctype html><html lang=en><title>Page</title>{body}"))?;
    stage.open(&format!("file://{}", file.display()))
}
