//! The settings of certification by name, and those of the log below it: on command lines, in cluster files and in
//! reports.

use crate::Certification;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Setting, Table};
use holdfast_single_leader::SingleLeader;

impl Configured for Certification {
    fn table() -> Table<Self> {
        let own = settings![
            /// The number of replicas.
            log.replicas: "replicas <N>" in 1..=16,
            /// Which keys of a transaction no other one may have written concurrently.
            certificate: "certificate <WHAT>",
            /// The snapshot of a transaction: the local one, or one with everything that was acknowledged.
            snapshot: "snapshot <RULE>",
        ];
        let of_log = SingleLeader::policies_of_a_log().into_iter();
        let of_log = of_log.map(|setting| setting.of(|of: &Self| &of.log, |of| &mut of.log));
        let settings: Vec<Setting<Self>> = own.into_iter().chain(of_log).collect();
        Table::new(Self::write_sets, 2, settings).fitting(|of| of.log.fits())
    }
}
