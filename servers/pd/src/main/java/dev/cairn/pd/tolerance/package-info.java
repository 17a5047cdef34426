/// Tells from the actual replicas and members whether the cluster survives the loss of any one
/// store, PD member, host or zone. It only reports; no scheduling decision depends on it.
///
/// [dev.cairn.pd.tolerance.FaultToleranceMonitor] reads the cluster and turns each Region, and PD
/// itself, into a `VoterSet`. An `Exposure` adds up which of those each loss would stop, and
/// `Causes` says why.
///
/// Whatever PD does not know yet is assumed to work. So a *no* needs no further reports, and a
/// *yes* that rests on such an assumption is reported as *unknown*.
@NullMarked
package dev.cairn.pd.tolerance;

import org.jspecify.annotations.NullMarked;
