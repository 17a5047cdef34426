// PD serves this module from the uPlot WebJar. The npm package of the same version has its types.
export { default } from "uplot";
