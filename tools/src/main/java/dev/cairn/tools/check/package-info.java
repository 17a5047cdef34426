/// Whether a cluster is what it should be: `cairn ctl region --check`.
///
/// [dev.cairn.tools.check.Survey] looks at PD and the stores, [dev.cairn.tools.check.MapCheck] says
/// what in that view does not fit, [dev.cairn.tools.check.Persistence] tells what lasts from what
/// only happened to change meanwhile, [dev.cairn.tools.check.DataCheck] lets replicas take
/// checksums and compares them, [dev.cairn.tools.check.RegionCheck] does one after the other. All
/// of it reads; the only thing that a cluster does for it is one entry in each Region's log that
/// changes nothing.
@NullMarked
package dev.cairn.tools.check;

import org.jspecify.annotations.NullMarked;
