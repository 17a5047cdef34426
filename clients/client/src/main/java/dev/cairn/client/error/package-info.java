/// The exceptions of [dev.cairn.client.CairnClient]. Only [UndeterminedException] means that a
/// failed call may have changed data.
@NullMarked
package dev.cairn.client.error;

import org.jspecify.annotations.NullMarked;
