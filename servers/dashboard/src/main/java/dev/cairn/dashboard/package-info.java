/// The read-only web dashboard at `/dashboard` on PD's client port.
///
/// Every member serves the pages (`DashboardAssets`) and sets the security headers
/// (`BrowserPolicy`). The leader answers `/dashboard/api/NAME` with the `DashboardView` of that
/// name; a follower forwards. `history` keeps the last 24 hours. Start with `Dashboard`, which PD
/// loads as an extension.
///
/// In the JSON, ids are decimal strings, times are Unix milliseconds, sizes are bytes, and null
/// means unknown. Keys, and text that may quote keys, pass through `ViewRequest`, which redacts
/// them. Nothing here runs unless a page asks, or holds the driver's lock for more than a chunk of
/// Regions.
@NullMarked
package dev.cairn.dashboard;

import org.jspecify.annotations.NullMarked;
