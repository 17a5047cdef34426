/// Fixture for an architecture rule.
@NullMarked
package dev.cairn.testkit.architecture.broken.libraries.multiraft.group;

import org.jspecify.annotations.NullMarked;
