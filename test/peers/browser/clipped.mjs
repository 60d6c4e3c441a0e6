/** Runs in the page: the visible texts that a box cuts off, or that leave the page. */
(() => {
  const isCut = (element) => element.scrollWidth > element.clientWidth + 1;
  const page = document.documentElement.clientWidth;
  const boxes = [...document.querySelectorAll('.scroll:has(.wraps, .criteria), pre, .figures dd')].filter(isCut);
  const outside = [...document.querySelectorAll('.badge, h1, td.status')].filter((element) => {
    const { left, right } = element.getBoundingClientRect();
    return left < 0 || right > page;
  });
  return [...boxes, ...outside].map((element) => element.textContent.replace(/\s+/g, ' ').slice(0, 80));
})();
