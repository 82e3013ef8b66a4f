//! Lists the commands of a program under several headings. Clap has one heading for all.

use clap::Command;

/// `all`, whose help lists its commands in these `groups`, each of which has a title and names. The
/// commands that no group names join the last one.
#[must_use]
pub fn grouped(all: Command, groups: &[(&str, &[&str])]) -> Command {
    let is_grouped = |name: &&str| groups.iter().any(|(_, names)| names.contains(name));
    let others = all.get_subcommands().map(Command::get_name).filter(|name| !is_grouped(name));
    let others = Vec::from_iter(others);
    let mut text = String::new();
    for (index, (title, names)) in groups.iter().enumerate() {
        let others = others.iter().filter(|_| index + 1 == groups.len());
        let commands = names.iter().chain(others).filter_map(|name| all.find_subcommand(name));
        let shown = commands.filter(|it| !it.is_hide_set()).zip(0..);
        let mut group = Command::new("group")
            .subcommands(shown.map(|(command, position)| command.clone().display_order(position)))
            .disable_help_subcommand(true)
            .max_term_width(100)
            .help_template("{subcommands}");
        if group.has_subcommands() {
            text += &format!("{title}:\n{}\n", group.render_help());
        }
    }
    all.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{text}Options:\n{{options}}{{after-help}}"
    ))
}
