//! A stand-in for your library: a register whose primary copies each write to one backup. It has a
//! defect.

#[derive(Debug, Default)]
pub struct Register {
    pub number: u64,
    pub value: Option<String>,
}

impl Register {
    /// At the primary: takes a write, and returns its number.
    pub fn write(&mut self, value: &str) -> u64 {
        self.copy(self.number + 1, value);
        self.number
    }

    /// At the backup: stores the copy of a write.
    pub fn copy(&mut self, number: u64, value: &str) {
        (self.number, self.value) = (number, Some(value.to_owned()));
    }
}
