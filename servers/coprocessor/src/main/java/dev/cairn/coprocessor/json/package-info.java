/// TiDB's binary JSON: its text form, paths and operations. [dev.cairn.coprocessor.json.JsonValue]
/// describes the format. A value from outside must pass
/// [dev.cairn.coprocessor.json.Json#encodedLength] first, since the other code trusts its offsets.
@NullMarked
package dev.cairn.coprocessor.json;

import org.jspecify.annotations.NullMarked;
