package dev.cairn.pd.service.safepoint;

import java.util.List;

/// The GC state of one scope.
///
/// @param txnSafePoint the oldest timestamp at which clients may read
/// @param gcSafePoint the timestamp up to which stores may delete old versions
/// @param barriers the scope's barriers, without the global ones
public record GcState(
    GcScope scope, GcOwner owner, long txnSafePoint, long gcSafePoint, List<GcBarrier> barriers) {}
