/// Region scattering: [dev.cairn.pd.scatter.RegionScatterer] spreads a group of Regions over the
/// stores at a client's request.
@NullMarked
package dev.cairn.pd.scatter;

import org.jspecify.annotations.NullMarked;
