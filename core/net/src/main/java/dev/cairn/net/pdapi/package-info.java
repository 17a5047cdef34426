/// The responses of PD's HTTP API. PD writes these records and its callers read them, both through
/// [PdJson]. The order of a record's components is that of its fields.
///
/// Commands also talk to the previous release, so a new field must be optional.
@NullMarked
package dev.cairn.net.pdapi;

import org.jspecify.annotations.NullMarked;
