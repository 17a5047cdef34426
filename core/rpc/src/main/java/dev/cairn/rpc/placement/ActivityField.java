package dev.cairn.rpc.placement;

/// Empty. The name stays because a release had it.
///
/// @deprecated use `cairn_activity` of `pdpb.StoreStats`
@Deprecated
public final class ActivityField {
  private ActivityField() {}
}
