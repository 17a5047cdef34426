/// The cluster's stores and Regions. This is plain state, driven by calls and an injected clock;
/// its owner ([dev.cairn.pd.schedule.driver.PlacementDriver]) does the locking.
///
/// Invariants: known Regions never overlap; a Region's epoch never goes backwards; no id is
/// allocated twice; two live stores never share an address.
@NullMarked
package dev.cairn.pd.cluster;

import org.jspecify.annotations.NullMarked;
