//! Builds the metrics of one scrape.

use prometheus::core::Collector;
use prometheus::proto::MetricFamily;
use prometheus::{CounterVec, GaugeVec, Opts};

const VALID: &str = "invariant: the names of metrics and labels are valid";

#[derive(Default)]
pub struct Scrape(Vec<Box<dyn Collector>>);

impl Scrape {
    pub fn gauge(&mut self, name: &str, help: &str, value: f64) {
        self.gauges(name, help, &[]).with_label_values::<&str>(&[]).set(value);
    }

    pub fn counter(&mut self, name: &str, help: &str, value: f64) {
        self.counters(name, help, &[])
            .with_label_values::<&str>(&[])
            .inc_by(value);
    }

    /// A gauge with labels, to which the caller adds the series. Without any, it is left out.
    pub fn gauges(&mut self, name: &str, help: &str, labels: &[&str]) -> GaugeVec {
        let family = GaugeVec::new(Opts::new(name, help), labels).expect(VALID);
        self.0.push(Box::new(family.clone()));
        family
    }

    /// Like [`Scrape::gauges`], for counters. Each series starts at 0.
    pub fn counters(&mut self, name: &str, help: &str, labels: &[&str]) -> CounterVec {
        let family = CounterVec::new(Opts::new(name, help), labels).expect(VALID);
        self.0.push(Box::new(family.clone()));
        family
    }

    pub fn finish(self) -> Vec<MetricFamily> {
        self.0.iter().flat_map(|family| family.collect()).collect()
    }
}
