//! Renders a plan's steps, with the voter count, quorum and fault tolerance at each step.

use super::{
    cost::disruption_note,
    style::{Style, count, padded, visible_width},
};
use crate::plan::{Plan, Step, Tally};

/// The total width of the "voters", "quorum" and "can lose" columns.
const TALLY_WIDTH: usize = 25;
/// The minimum width for step titles. If remarks would leave less room, they move to their own line.
const MIN_TITLE_WIDTH: usize = 42;

/// A note shown after a step's voter counts.
#[derive(Clone, Copy)]
pub enum Remark {
    Cost(&'static str),
    /// Marks the step after which fault tolerance is lowest.
    Lowest,
}

impl Remark {
    pub fn words(self) -> &'static str {
        match self {
            Remark::Cost(cost) => cost,
            Remark::Lowest => "← lowest",
        }
    }
}

fn join_remarks(remarks: &[Remark]) -> String {
    remarks.iter().map(|remark| remark.words()).collect::<Vec<_>>().join(" ")
}

/// Renders the "Steps" section. The voter counts are shown in columns if the terminal is wide enough.
pub fn render_steps(plan: &Plan, style: Style) -> String {
    if plan.steps.is_empty() {
        return String::new();
    }
    let lowest = lowest(plan);
    let remarks: Vec<Vec<Remark>> =
        plan.steps.iter().enumerate().map(|(index, step)| remarks(step, lowest == Some(index))).collect();
    let widest = remarks.iter().map(|remarks| visible_width(&join_remarks(remarks))).max().unwrap_or(0);
    let table = Table::new(widest, plan.steps.iter().any(|step| step.tally.is_some()), style);
    let mut text = table.header_row();
    for (index, (step, remarks)) in plan.steps.iter().zip(&remarks).enumerate() {
        text.push_str(&table.row(index + 1, step, remarks));
    }
    text.push('\n');
    text
}

/// Returns the index of the step after which fault tolerance is lowest. Returns `None` if fault tolerance never
/// drops below its current value, as in a bootstrap.
pub fn lowest(plan: &Plan) -> Option<usize> {
    let (number, tally) = plan.lowest()?;
    (tally.can_lose < plan.can_lose).then_some(number - 1)
}

/// Returns a step's remarks. Set `lowest` for the step with the lowest fault tolerance.
pub fn remarks(step: &Step, lowest: bool) -> Vec<Remark> {
    disruption_note(step).map(Remark::Cost).into_iter().chain(lowest.then_some(Remark::Lowest)).collect()
}

struct Table {
    style: Style,
    /// The column at which the voter counts start, or `None` if they go below the title.
    column: Option<usize>,
    /// Whether remarks fit on the same line as the voter counts.
    remarks_fit_inline: bool,
}

impl Table {
    /// Chooses a layout that fits the terminal and the widest remark.
    fn new(remark_width: usize, has_tallies: bool, style: Style) -> Self {
        let room = style.width.min(110).saturating_sub(TALLY_WIDTH + 2);
        let remarks_fit_inline = room >= remark_width + 1 + MIN_TITLE_WIDTH;
        let column = if remarks_fit_inline && remark_width > 0 { room - remark_width - 1 } else { room };
        let column = if has_tallies && style.width >= 80 { Some(column) } else { None };
        Table { style, column, remarks_fit_inline }
    }

    fn header_row(&self) -> String {
        let title = self.style.bold("Steps");
        match self.column {
            Some(column) => {
                format!("{}{}\n", padded(&title, column), self.style.bold(" voters  quorum  can lose"))
            }
            None => format!("{title}\n"),
        }
    }

    fn row(&self, number: usize, step: &Step, remarks: &[Remark]) -> String {
        let width = self.column.map_or(self.style.width, |column| column - 2);
        let title = Style { width, ..self.style }.wrap(&format!("{number:>3} > "), 6, &step.title);
        let Some(tally) = step.tally else { return format!("{title}\n") };
        match self.column {
            Some(column) => self.row_with_tally_columns(&title, tally, column, &join_remarks(remarks)),
            None => format!("{title}\n{}\n", self.tally_line(tally, remarks)),
        }
    }

    fn tally_line(&self, Tally { voters, quorum, can_lose }: Tally, remarks: &[Remark]) -> String {
        let voting = format!("{} voting", count(voters, "member"));
        let numbers = [voting, format!("quorum {quorum}"), format!("can lose {can_lose}")];
        let remarks = remarks.iter().map(|remark| match remark {
            Remark::Cost(cost) => (*cost).to_owned(),
            Remark::Lowest => "the lowest".to_owned(),
        });
        let line = format!("({})", numbers.into_iter().chain(remarks).collect::<Vec<_>>().join(", "));
        self.style.wrap("      ", 7, &line)
    }

    fn row_with_tally_columns(&self, title: &str, tally: Tally, column: usize, remark: &str) -> String {
        let Tally { voters, quorum, can_lose } = tally;
        let (before, last) = title.rsplit_once('\n').unwrap_or(("", title));
        let before = if before.is_empty() { String::new() } else { format!("{before}\n") };
        let numbers = format!("{before}{}{voters:>7}{quorum:>8}{can_lose:>10}", padded(last, column));
        let remark = self.style.mind(remark);
        match visible_width(&remark) {
            0 => format!("{numbers}\n"),
            _ if self.remarks_fit_inline => format!("{numbers} {remark}\n"),
            width => {
                let space = " ".repeat((column + TALLY_WIDTH).saturating_sub(width));
                format!("{numbers}\n{space}{remark}\n")
            }
        }
    }
}
