package dev.cairn.net.status;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import java.util.List;
import java.util.function.Supplier;

/// Exports the samples of another histogram under a second name, so that they are recorded once.
///
/// @param points called on each scrape
public record DerivedHistogram(
    MetricFamilyDescriptor family, Supplier<List<HistogramDataPointSnapshot>> points)
    implements Collector {

  @Override
  public HistogramSnapshot collect() {
    return new HistogramSnapshot(family.getMetadata(), points.get());
  }

  @Override
  public MetricFamilyDescriptor getMetricFamilyDescriptor() {
    return family;
  }
}
