/// The interface through which a feature runs inside a PD member. It is internal to Cairn. Start
/// with `PdExtension`.
@NullMarked
package dev.cairn.pd.extension;

import org.jspecify.annotations.NullMarked;
