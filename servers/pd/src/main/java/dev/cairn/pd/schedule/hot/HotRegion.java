package dev.cairn.pd.schedule.hot;

import dev.cairn.pd.cluster.RegionInfo;

/// A Region with high read or write traffic.
///
/// @param periods the number of consecutive periods in which it was hot
/// @param updatedMillis the end of the last period, in Unix milliseconds
public record HotRegion(RegionInfo region, FlowRates rates, int periods, long updatedMillis) {}
