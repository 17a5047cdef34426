/// Admission by measured waiting time, for stores and for the client.
///
/// Start at [AdmissionQueue]. `AdaptiveLimit` decides how much work may be in flight, and `Backlog`
/// which of the waiting work goes next.
@NullMarked
package dev.cairn.base.admission;

import org.jspecify.annotations.NullMarked;
