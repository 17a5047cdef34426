/// Region scattering: [dev.cairn.pd.schedule.scatter.RegionScatterer] spreads a group of Regions
/// over the stores at a client's request.
@NullMarked
package dev.cairn.pd.schedule.scatter;

import org.jspecify.annotations.NullMarked;
