/// A proxy with which drills and embedded clusters partition servers on one machine.
@NullMarked
package dev.cairn.net.proxy;

import org.jspecify.annotations.NullMarked;
