/// The operator and `cairn cluster`, which start, stop and remove servers. Each has a short test in
/// the full tier and a long one in the soak tier.
@NullMarked
package dev.cairn.it.control;

import org.jspecify.annotations.NullMarked;
